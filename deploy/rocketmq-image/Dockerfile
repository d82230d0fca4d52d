# A RocketMQ image in which Fingerpost runs in place of the Java NameServer.
#
#   make rocketmq-image BASE=apache/rocketmq:5.5.0

ARG BASE
# The image that `make image` builds.
ARG FINGERPOST

FROM ${FINGERPOST} AS program

# Only this stage changes the user, because a Dockerfile cannot change back to a user that it does not know.
FROM ${BASE} AS wrappers
USER 0:0
COPY java.sh wrap.sh /fingerpost-build/
RUN ["/bin/sh", "/fingerpost-build/wrap.sh", "/fingerpost-build/out"]

FROM ${BASE}
COPY --from=wrappers /fingerpost-build/out /
COPY --from=program /fingerpost /LICENSE /NOTICE /THIRD-PARTY-LICENSES /usr/lib/fingerpost/
