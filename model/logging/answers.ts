/** What Shoal adds to Docker's answers with logs. */

/** The detail that marks a line as a note of the manager. */
export const noteDetail = 'com.docker.swarm.note';

/** Marks a note about lines that may exist, but could not be read. */
export const failureDetail = 'com.docker.swarm.failure';

/** The header which confirms `grep` and `earlier`. Only clients of 0.7.0 read it, and need it. */
export const searchedHeader = 'shoal-searched';
