# A swarm of this node and a worker, with a service and a container. DOCKER_HOST names this node.
variable "worker" { type = string }
variable "image" { type = string }
variable "replicas" { type = number }
variable "standalone_image" { type = string }

# The provider has no resource for a swarm.
resource "terraform_data" "swarm" {
  input = var.worker

  provisioner "local-exec" {
    command = <<-END
      docker swarm init &&
      docker -H ${self.input} swarm join --token "$(docker swarm join-token -q worker)" \
        "$(docker node inspect -f '{{.ManagerStatus.Addr}}' self)"
    END
  }

  provisioner "local-exec" {
    when    = destroy
    command = "docker -H ${self.input} swarm leave && docker swarm leave --force"
  }
}

resource "docker_network" "back" {
  name       = "back"
  driver     = "overlay"
  depends_on = [terraform_data.swarm]
}

resource "docker_secret" "password" {
  name       = "password"
  data       = base64encode("sesame")
  depends_on = [terraform_data.swarm]
}

resource "docker_config" "greeting" {
  name       = "greeting"
  data       = base64encode("hello")
  depends_on = [terraform_data.swarm]
}

resource "docker_service" "web" {
  name = "web"

  task_spec {
    container_spec {
      image             = var.image
      stop_grace_period = "5m"

      healthcheck {
        test     = ["CMD", "wget", "-qO-", "http://127.0.0.1/"]
        interval = "1s"
        timeout  = "30s"
        retries  = 30
      }

      secrets {
        secret_id   = docker_secret.password.id
        secret_name = docker_secret.password.name
        file_name   = "password"
      }

      configs {
        config_id   = docker_config.greeting.id
        config_name = docker_config.greeting.name
        file_name   = "/greeting"
      }
    }

    networks_advanced {
      id = docker_network.back.id
    }
  }

  mode {
    replicated {
      replicas = var.replicas
    }
  }

  update_config {
    failure_action = "rollback"
    monitor        = "1s"
  }

  rollback_config {
    monitor = "1s"
  }

  endpoint_spec {
    ports {
      target_port    = 80
      published_port = 8080
    }
  }

  converge_config {
    delay   = "1s"
    timeout = "5m"
  }
}

resource "docker_image" "standalone" {
  name         = var.standalone_image
  keep_locally = true
}

resource "docker_network" "local" {
  name = "local-only"
}

# The provider publishes on 0.0.0.0, disconnects from `bridge`, and connects once more.
resource "docker_container" "standalone" {
  name         = "standalone"
  image        = docker_image.standalone.image_id
  network_mode = docker_network.local.name

  networks_advanced {
    name    = docker_network.local.name
    aliases = ["status"]
  }

  ports {
    internal = 80
    external = 8081
  }
}
