- name: Remove the applications
  hosts: managers
  gather_facts: false
  environment:
    DOCKER_HOST: "{{ socket }}"
  tasks:
    - name: Look for a swarm
      community.docker.docker_host_info:
      register: host

    - when: host.host_info.Swarm.ControlAvailable
      block:
        - name: Remove web
          community.docker.docker_swarm_service: {name: web, state: absent}

        - name: Remove the password
          community.docker.docker_secret: {name: password, state: absent}

        - name: Remove site
          community.docker.docker_stack: {name: site, state: absent}

- name: Dissolve the swarm
  hosts: workers:managers
  gather_facts: false
  serial: 1
  tasks:
    - name: Leave
      community.docker.docker_swarm:
        docker_host: "{{ socket }}"
        state: absent
        force: "{{ 'managers' in group_names }}"
