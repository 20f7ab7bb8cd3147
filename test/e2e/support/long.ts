/** Marks the long tests, which `npm run e2e -- --short` leaves out. */

/** The runner sets this variable for a short run. */
export const shortRun = 'SHOAL_E2E_SHORT';

/** Options for a test or a suite. Each feature must keep a test without them. */
export const long: { readonly skip?: string } = process.env[shortRun] ? { skip: 'long' } : {};
