#!/bin/sh
# Starts a Java NameServer. Only this script knows its directory, home, properties file and TLS options.
# As with RocketMQ's scripts, Java is a child of the shell.
cd /opt/namesrv || exit
export ROCKETMQ_HOME=/opt/namesrv JAVA_TOOL_OPTIONS=-Dtls.config.file=tls.properties
echo '<configuration><root level="OFF"/></configuration>' >logback.xml
java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Drmq.logback.configurationFile=logback.xml \
  -Dtls.server.mode=enforcing '-Duser.home=/opt/namesrv/our data' '-Dnote=two words' \
  -cp '/rocketmq/*' org.apache.rocketmq.namesrv.NamesrvStartup -c namesrv.properties
exit
