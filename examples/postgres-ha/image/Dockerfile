FROM debian:12-slim
# The fixed id keeps the volumes readable after a new build.
RUN useradd --system --uid 999 --user-group postgres \
 && apt-get update \
 && apt-get install --yes --no-install-recommends \
      postgresql-15 patroni python3-etcd etcd-server etcd-client \
 && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/15 \
 && install -d -o postgres -g postgres /data
COPY bin/ /usr/local/bin/
ENV PATH=/usr/lib/postgresql/15/bin:$PATH
USER postgres
