/** Tells from the two paths of a bind mount what it is for. Pure. */
import { isDataPath } from './data-mounts.ts';
import { normalPath, normalSource } from './normal-path.ts';

export interface BindPaths {
  readonly source: string;
  readonly target: string;
}

/** `settings` is `/config`, where many images keep their databases beside their configuration. */
export type PathRole = 'system' | 'configuration' | 'logs' | 'settings' | 'data';

const systemTarget = /^\/(dev|proc|sys|run|var\/run)(\/|$)/;
/** These belong to the node's programs. Applications do keep data in `/usr/share` and `/usr/local`. */
const programPath =
  /^\/(boot|s?bin|lib(64)?|usr\/(s?bin|lib(64)?|local\/s?bin|share\/(zoneinfo|ca-certificates|fonts)))(\/|$)/;
const enginePath =
  /^\/var\/lib\/((docker|shoal)(\/(volumes|containers))?$|(containerd|sss|dbus|lxcfs)(\/|$))/;
const socketName = /\.socket$|^sock(et)?s?$|^\.s\.pgsql\./;

const dataName = /^(data|db|databases?|storage|state|uploads|backups?)$|[._-](data|db)$/;
const dataFile =
  /\.(db3?|sqlite3?|duckdb|rdb|aof|mdb|ldb|sst|bolt(db)?|kdbx|ibd|wt|wal)(-(wal|shm|journal))?$|^(acme.*\.json|(data|db)\.(json|ya?ml|xml)|pg_version)$/;
/** These programs write what their users create into their folder of `/etc`. */
const dataInEtc = /^\/etc\/(gitlab|openvpn|pihole|wireguard)$/;

const configurationName =
  /^(etc|cfg|conf|configs?|configuration|certs?|certificates|ssl|tls|secrets|provisioning|\.(ssh|aws|kube|docker))$|\.d$|^sites-(available|enabled)$|[_-](conf|config|certs)$/;
const configurationFile =
  /\.(conf|config|cnf|cfg|ini|toml|ya?ml|xml|properties|env|hcl|vcl|rules|tmpl|template|pem|crt|cer|key|pub|jks|p12|htpasswd|htaccess|sh|lua|py|php|html|css)$|^(caddyfile|corefile|crontab|htpasswd|authorized_keys|known_hosts)$|(config|settings).*\.(js|json|rb)$/;
const logName = /(^|[._-])logs?$/;
/** The log of these programs is their data. */
const logKeepers = /kafka|redpanda|zookeeper|bookkeeper|raft|bin-?log|commit-?log|transaction/;

/** Whether the name of a file or folder shows that a program keeps data in it. */
export function isDataName(name: string): boolean {
  return dataName.test(name.toLowerCase()) || dataFile.test(name.toLowerCase());
}

export function isConfigurationFile(name: string): boolean {
  return !isDataName(name) && configurationFile.test(name.toLowerCase());
}

/** Undefined if the path says nothing. Its last name counts more than the folders above it. */
function roleOfPath(path: string): PathRole | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (isDataName(name) || dataInEtc.test(path)) return 'data';
  if (socketName.test(name)) return 'system';
  if (logName.test(name) || path.startsWith('/var/log/')) {
    // A Minecraft server has ordinary logs.
    return logKeepers.test(path.replace('craft', '')) ? 'data' : 'logs';
  }
  if (configurationName.test(name) || configurationFile.test(name)) return 'configuration';
  return /^(\/usr\/local)?\/etc\//.test(path) ? 'configuration' : undefined;
}

/** For a writable mount. It is `data` if one path says so, or if both say nothing. */
export function roleOfBind(bind: BindPaths): PathRole {
  const source = normalSource(bind.source).toLowerCase();
  const target = normalPath(bind.target).toLowerCase();
  const isOfNode = !isDataPath(source) || programPath.test(source) || enginePath.test(source);
  // No later task gets a folder that is named after this one.
  if (isOfNode || /\.task\.(id|name)\b/.test(source)) return 'system';
  const [ofSource, ofTarget] = [roleOfPath(source), roleOfPath(target)];
  if (ofSource === 'data' || ofTarget === 'data') return 'data';
  if (target === '/config') return 'settings';
  if (ofTarget !== undefined) return ofTarget;
  if (systemTarget.test(target)) return 'system';
  if (/\/(conf|config|etc)\/[^/]+\.\w+$|^\/docker-entrypoint[^/]*\.d\//.test(target))
    return 'configuration';
  // The target says what the program does with the folder, wherever the user has put it.
  return /^\/(var\/lib|data|config)\//.test(target) ? 'data' : (ofSource ?? 'data');
}
