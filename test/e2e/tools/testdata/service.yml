- name: Deploy a service
  hosts: managers
  gather_facts: false
  environment:
    DOCKER_HOST: "{{ socket }}"
  tasks:
    - name: Create the network
      community.docker.docker_network:
        name: back
        driver: overlay

    - name: Store the password
      community.docker.docker_secret:
        name: password
        data: sesame

    - name: Run web
      community.docker.docker_swarm_service:
        name: web
        image: "{{ image }}"
        replicas: "{{ replicas }}"
        force_update: "{{ force | default(false) }}"
        networks: [back]
        secrets: [{secret_name: password}]
        publish: [{published_port: 8080, target_port: 80}]
        healthcheck:
          test: [CMD, wget, -qO-, "http://127.0.0.1/"]
          interval: 1s
          retries: 30
        update_config: {parallelism: 1, failure_action: rollback, monitor: 1s}
        rollback_config: {monitor: 1s}
      register: deployed

    # The module does not wait. A change that replaces no task gets no status.
    - name: Wait for the update
      community.docker.docker_swarm_service_info:
        name: web
      register: web
      when: deployed is changed
      vars:
        state: "{{ web.service.UpdateStatus.State | default('none') }}"
        previous: "{{ web.service.PreviousSpec | default(web.service.Spec) }}"
      until: >-
        state is search('completed|paused') or
        (state == 'none' and previous.TaskTemplate == web.service.Spec.TaskTemplate)
      retries: 300
      delay: 1

    - name: Check its result
      ansible.builtin.fail:
        msg: "{{ web.service.UpdateStatus.Message }}"
      when: web.service.UpdateStatus.State | default('completed') != 'completed'
