/** Project 9's simulator. */
export * from "#09-simulation"
