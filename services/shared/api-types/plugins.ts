/** The plugins of a node, as the API shows them. */
export type { PluginJson, PrivilegeJson } from '#services/daemon/api/routes/plugins/common';
