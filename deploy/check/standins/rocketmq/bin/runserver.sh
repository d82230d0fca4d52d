#!/bin/sh
# Runs a class. As in RocketMQ's image, the shell stays as the parent, and java is not taken from the PATH.
for package in java.nio sun.nio.ch jdk.internal.ref jdk.internal.misc; do
  JAVA_OPT="$JAVA_OPT --add-opens java.base/$package=ALL-UNNAMED"
done
# shellcheck disable=SC2086 # lists of options
"$JAVA_HOME/bin/java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 $JAVA_OPT $JAVA_OPT_EXT \
  -Drmq.logback.configurationFile="$ROCKETMQ_HOME/conf/logback.xml" -cp "$ROCKETMQ_HOME/lib/*" "$@"
exit
