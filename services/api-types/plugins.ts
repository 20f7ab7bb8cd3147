/** The plugins of a node, as the API shows them. */
export type { PluginJson, PrivilegeJson } from '../api/routes/plugins/common.ts';
