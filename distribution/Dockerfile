# In the unpacked archive: docker build -t raft-lock .
FROM eclipse-temurin:25-jre-noble

RUN groupadd --gid 10001 raft-lock \
    && useradd --uid 10001 --gid 10001 --home-dir /var/lib/raft-lock raft-lock \
    && install -d -o 10001 -g 10001 /var/lib/raft-lock

COPY lib /opt/raft-lock/lib/
COPY bin/raft-lock bin/class-data bin/lib*.sh /opt/raft-lock/bin/
COPY licenses /opt/raft-lock/licenses/
COPY LICENSE NOTICE raft-lock-server-*.jar /opt/raft-lock/
# The archive may have been unpacked with a strict umask.
RUN find /opt/raft-lock ! -perm -o=r -exec chmod a+rX {} +
# Built-in class-data archives speed up even the first start in a container.
RUN /opt/raft-lock/bin/class-data || echo "The commands will start without an archive."
RUN /opt/raft-lock/bin/class-data --node || echo "The node will start without an archive."

# A node also needs its id, its members and TLS: see "In containers" in docs/operate/install.md.
ENV PATH=/opt/raft-lock/bin:$PATH
ENV RAFT_LOCK_DATA_DIR=/var/lib/raft-lock/data
ENV RAFT_LOCK_RAFT_ADDRESS=0.0.0.0:7101
ENV RAFT_LOCK_CLIENT_ADDRESS=0.0.0.0:7401
ENV RAFT_LOCK_ADMIN_ADDRESS=0.0.0.0:7501
ENV RAFT_LOCK_API_ADDRESS=0.0.0.0:7601

USER 10001:10001
VOLUME /var/lib/raft-lock
EXPOSE 7101 7401 7501 7601
ENTRYPOINT ["raft-lock"]
CMD ["server"]
