// The checkout of a web shop. It has a bug on purpose, which docs/learn/your-own-system.md finds and fixes.

/** Everything that the checkout needs from outside. In production, the first three are HTTP or SQL requests. */
export interface Services {
  isPaid(order: string): Promise<boolean>
  markPaid(order: string): Promise<void>
  /** The bank makes no second charge with an `idempotencyKey` that it has seen before. */
  charge(cents: number, options?: { idempotencyKey: string }): Promise<void>
  sleep(ms: number): Promise<void>
}

/** Returns true once the order is paid, or false if three attempts have timed out. */
export async function checkout(order: string, cents: number, services: Services): Promise<boolean> {
  // Wrong on purpose. Step 4 shows why.
  for (let attempt = 1; attempt <= 3; attempt++) {
    const payment = pay(order, cents, services).then(() => true)
    const timeout = services.sleep(1_000).then(() => false)
    if (await Promise.race([payment, timeout])) return true
  }
  return false
}

async function pay(order: string, cents: number, services: Services): Promise<void> {
  if (await services.isPaid(order)) return

  await services.charge(cents)
  await services.markPaid(order)
}
