# Nomad in the lab. Raft and the schedulers keep their defaults, so each write is synced to disk.

# Nothing asks for a host outside the lab, or for Consul or Vault.
disable_update_check        = true
disable_anonymous_signature = true

consul {
  auto_advertise   = false
  server_auto_join = false
  client_auto_join = false
}

server {
  # Servers that start in turn find each other without the default pause of 30 s.
  server_join {
    retry_join     = ["m1", "m2", "m3"]
    retry_interval = "1s"
  }
}

# A killed leader stays a voter, as in a swarm.
autopilot {
  cleanup_dead_servers = false
}

# All requests come from one address.
limits {
  http_max_conns_per_client = 0
}

client {
  enabled           = true
  servers           = ["m1", "m2", "m3"]
  network_interface = "eth0"
  # Some virtual machines do not tell their clock rate.
  cpu_total_compute = 4000

  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
    "driver.allowlist"     = "mock_driver"
  }
}
