FROM debian:13-slim
# The fixed id keeps the volumes readable after a new build. The locale is that of the official
# image. The compiler for queries (JIT) is left out, because it would be a third of the image.
RUN useradd --system --uid 999 --user-group postgres \
 && mkdir /etc/postgresql-common \
 && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
 && echo 'en_US.UTF-8 UTF-8' >/etc/locale.gen \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      postgresql-17 patroni python3-etcd etcd-server etcd-client locales tini \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /usr/lib/*/libLLVM* /usr/lib/*/libz3* \
      /usr/lib/postgresql/17/lib/bitcode /usr/lib/postgresql/17/lib/llvmjit* \
 && install -d -o postgres -g postgres /data
COPY --chmod=755 bin/ /usr/local/bin/
COPY --chmod=755 member/ /opt/member/
ENV PATH=/usr/lib/postgresql/17/bin:$PATH PG_MAJOR=17 LANG=en_US.utf8 POSTGRES_USER=app \
    PATRONICTL_CONFIG_FILE=/tmp/patroni.yml
USER postgres
ENTRYPOINT ["tini", "-s", "--"]
