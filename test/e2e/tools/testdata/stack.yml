- name: Deploy a stack
  hosts: managers
  gather_facts: false
  environment:
    DOCKER_HOST: "{{ socket }}"
  tasks:
    - name: Deploy site
      community.docker.docker_stack:
        name: site
        compose:
          - version: "3.8"
            services:
              web:
                image: "{{ image }}"
                deploy:
                  placement:
                    constraints: [node.labels.tier == web]
