/** Docker's words for the states of nodes and updates, in events and in the API's objects. */
import {
  type NodeStatus,
  NodeStatusState,
  UpdateStatusUpdateState as UpdateState,
  type UpdateStatus,
} from '#proto/gen/swarm';

const stateTexts: Readonly<Record<NodeStatusState, string>> = {
  [NodeStatusState.UNKNOWN]: 'unknown',
  [NodeStatusState.DOWN]: 'down',
  [NodeStatusState.READY]: 'ready',
  [NodeStatusState.DISCONNECTED]: 'disconnected',
};

export function nodeStateText(status: NodeStatus | undefined): string {
  return stateTexts[status?.state ?? NodeStatusState.UNKNOWN] ?? 'unknown';
}

const updateStateTexts: Readonly<Record<UpdateState, string>> = {
  [UpdateState.UNKNOWN]: '',
  [UpdateState.UPDATING]: 'updating',
  [UpdateState.PAUSED]: 'paused',
  [UpdateState.COMPLETED]: 'completed',
  [UpdateState.ROLLBACK_STARTED]: 'rollback_started',
  [UpdateState.ROLLBACK_PAUSED]: 'rollback_paused',
  [UpdateState.ROLLBACK_COMPLETED]: 'rollback_completed',
};

export function updateStateText(status: UpdateStatus | undefined): string {
  return updateStateTexts[status?.state ?? UpdateState.UNKNOWN] ?? '';
}
