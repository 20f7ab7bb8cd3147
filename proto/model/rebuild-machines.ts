/** How `cluster restore --replace` names the machine that restores the state. */
export const ownMachine = 'self';
