/** The text of `shoald --help`. */
import { natsUsage } from '#services/daemon/nats/options';

export const usage = `Usage: shoald [OPTIONS]

The daemon of a Shoal node

Options:
      --config-file string                   JSON file with the keys of
                                             dockerd's daemon.json (default
                                             "/etc/shoal/daemon.json")
      --validate                             Check the options and quit
      --containerd string                    Socket of a containerd to use
                                             (default: start one)
  -D, --debug                                Same as --log-level debug
  -l, --log-level string                     Least severe messages to log:
                                             debug, info, warn or error
                                             (default "info")
      --label list                           key=value labels of this engine
      --node-generic-resource list           Resources that tasks can reserve:
                                             kind=count or kind=name
      --metrics-addr string                  host:port to serve Prometheus
                                             metrics on
      --swarm-default-advertise-addr string  Default address or interface to
                                             advertise in a swarm
  -h, --help                                 Show this help
  -v, --version                              Show the version

API sockets:
  -H, --host list                            Sockets to listen on: unix:///path,
                                             tcp://host:port for users with TLS,
                                             or fd:// for those of systemd
                                             (default
                                             "unix:///run/shoal/docker.sock",
                                             and unix:///run/docker.sock if no
                                             other engine uses it)
  -G, --group string                         Group that may use the unix sockets
                                             (default "docker")

TLS for tcp://:
      --tls-san list                         More names and addresses for the
                                             daemon's certificate
      --tlscert string                       Your own certificate for the daemon
      --tlskey string                        Its private key
      --tlscacert string                     Also admit the clients of this
                                             authority, by default as admins
      --tls                                  Use TLS (always on)
      --tlsverify                            Verify clients (always on)

Files and cgroups:
      --data-root string                     Where images, volumes and the
                                             swarm's state are kept
                                             (default "/var/lib/shoal")
      --exec-root string                     Directory of runtime files
                                             (default "/run/shoal")
  -p, --pidfile string                       Path of the PID file
                                             (default "/run/shoal/shoald.pid")
      --prune-threshold percent              Remove build cache and unused
                                             images when the disk is fuller;
                                             0 never does, and also keeps the
                                             images of old deployments
                                             (default 85)
      --cgroup-parent string                 Cgroup that holds the containers
                                             (default "/shoal")

Defaults of containers:
      --default-runtime string               runc, crun or an added runtime
                                             (default: crun if it works)
      --add-runtime list                     Another OCI runtime: name=path
      --log-driver string                    Log driver (default "json-file")
      --log-opt list                         Its options: key=value
      --default-ulimit list                  Limits: name=soft[:hard]
      --default-shm-size bytes               Shared memory in /dev/shm
                                             (default 64MiB)
      --default-ipc-mode string              private or shareable
      --default-cgroupns-mode string         private or host
      --default-stop-timeout seconds         Time for a standalone container to
                                             stop (default 10)
      --init                                 Run an init process
      --no-new-privileges                    Forbid gaining privileges
      --seccomp-profile string               Path of a profile, or unconfined
                                             (default "builtin")
      --dns list                             DNS servers
      --dns-search list                      DNS search domains
      --dns-opt list                         Options for resolv.conf
      --host-gateway-ip list                 Addresses of "host-gateway"

Networks of this node:
      --default-address-pool list            Subnets for bridge networks:
                                             base=10.10.0.0/16,size=24
      --default-network-opt list             Options of new networks:
                                             driver=key=value
      --mtu number                           MTU of the containers' way out
      --bip string                           The node's address and prefix
                                             length on the network "bridge"
      --fixed-cidr string                    The part of it for containers
      --ip string                            Address for its published ports
      --icc                                  Let its containers reach each
                                             other (default true)
      --ip-forward-no-drop                   Let the node route between networks
                                             that are not its containers'

Registries:
      --registry-mirror list                 URLs to try first for images of
                                             Docker Hub
      --insecure-registry list               Registries (host[:port] or CIDR)
                                             that may be used without TLS
      --registry-credential-helper list      REGISTRY=HELPER:STACK,...: these
                                             stacks may use the logins of
                                             docker-credential-HELPER
      --http-proxy string                    Proxy for plain HTTP registries
                                             (default $HTTP_PROXY)
      --https-proxy string                   Proxy for all other registries
                                             (default $HTTPS_PROXY)
      --no-proxy string                      Comma-separated hosts, domains and
                                             networks to reach without a proxy
                                             (default $NO_PROXY)

${natsUsage}
Restarts:
      --restart-timeout duration             Time that tasks wait for a restart
                                             of the daemon; 0 moves them at once
                                             (default 2m0s)
      --shutdown-timeout seconds             Time for containers to stop when
                                             the machine shuts down (default 90)

Example:
  shoald --data-root /srv/shoal --label disk=ssd
`;
