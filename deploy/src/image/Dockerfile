# One node of a Roster cluster. The context is deploy/target/image, which `./mvnw package` fills; the build
# downloads only BASE.
#
#   deploy/target/image/build
#   deploy/target/image/build --build-arg BASE=my-jre-25
#
# BASE is any image with a JDK or JRE 25 or newer on its PATH, and bash.
ARG BASE=eclipse-temurin:25-jre
FROM $BASE

# Dependencies first: they rarely change, so a new build of Roster keeps their layer.
COPY lib/dependencies /opt/roster/lib/dependencies
COPY lib/roster /opt/roster/lib/roster
COPY bin /opt/roster/bin
COPY jvm.args node.args /opt/roster/

# The AOT caches from which the node and commands start. --build-arg ROSTER_AOT=off leaves them out.
ARG ROSTER_AOT
RUN ["/opt/roster/bin/roster", "--train"]

# A numeric user works with any base, and orchestrators can verify that it is not root.
COPY --chown=10001:10001 empty /var/lib/roster
COPY --chown=10001:10001 empty /etc/roster
COPY --chown=10001:10001 empty /etc/roster-client
COPY --chown=10001:10001 empty /etc/roster-store
USER 10001:10001
VOLUME /var/lib/roster
WORKDIR /var/lib/roster

ENV PATH=/opt/roster/bin:$PATH \
    ROSTER_LISTEN_BIND=0.0.0.0 \
    ROSTER_DATA_DIR=/var/lib/roster

# Gossip (UDP for probes, TCP for exchanges), links and clients, Hazelcast. The admin port stays on loopback until
# ROSTER_ADMIN_BIND opens it.
EXPOSE 7001/udp 7001/tcp 7101/tcp 7301/tcp

HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["/opt/roster/bin/healthcheck"]

LABEL org.opencontainers.image.version="${project.version}"

# SIGTERM leaves gracefully: workers are handed over, names released. Give it time (docker stop -t 40).
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/roster/bin/roster"]
CMD ["node"]
