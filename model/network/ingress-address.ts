/**
 * The virtual address that the API shows for services on `ingress`. Every node has it on its link
 * to the gateway network, so all published ports answer there, for the node and for its containers.
 */
export const ingressAddress = '169.254.200.1';
