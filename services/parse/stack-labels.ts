/** The labels that `stack deploy` sets. */

export const stackLabel = 'com.docker.stack.namespace';
/** Keeps the image as the file names it, beside the digest that the service uses. */
export const imageLabel = 'com.docker.stack.image';
