/** Release 4 served the lab and the game where the book is now. Sends their shared links on to `lab/`. */
export function redirectOldLinks(): void {
  const { pathname, hash } = location
  const isLab = /^\/(index\.html)?$/.test(pathname) && /^#(s|scene|servers)=/.test(hash)
  if (isLab || pathname === "/play.html") location.replace(`/lab${pathname}${hash}`)
}
