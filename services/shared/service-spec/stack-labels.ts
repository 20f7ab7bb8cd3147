/** The labels that `stack deploy` sets. */

export { stackLabel } from '#model/access/roles';
/** Keeps the image as the file names it, beside the digest that the service uses. */
export const imageLabel = 'com.docker.stack.image';
/** Marks the services of a stack whose relative paths travel with its deployments. */
export const carryLabel = 'shoal-stack.carry-paths';
/** Lists the names of other stacks' services that the carried files of a service dial. */
export const fileDialsLabel = 'shoal-stack.files-dial';
/** Marks a stack's secret or config whose data no longer comes from the files. */
export const editedLabel = 'shoal-stack.edited';
