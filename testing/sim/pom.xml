<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>terrane</groupId>
    <artifactId>terrane</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>terrane-sim</artifactId>
  <description>The production code in a simulated world, decided by one seed.</description>

  <properties>
    <!-- Threads of a scheduler of ours, and timed waits on conditions and queues of the JDK: the
         first two are what `VirtualThreads` and `SimClock` open. The third makes replays in another
         process identical: nothing depends on where an object lies. -->
    <terrane.sim.jvm>--add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util.concurrent=ALL-UNNAMED --add-opens=java.base/java.util.concurrent.locks=ALL-UNNAMED -Djdk.trackAllThreads=false -XX:+UnlockExperimentalVMOptions -XX:hashCode=2</terrane.sim.jvm>
    <!-- How many seeds a build runs; CONTRIBUTING says how to run more, or one. -->
    <terrane.seeds>33</terrane.seeds>
    <terrane.seed/>
    <!-- One in so many cells of the table of faults. -->
    <terrane.cells.every>7</terrane.cells.every>
    <!-- The optimizing compiler would take longer than the runs of a build. -->
    <terrane.sim.compiler>-XX:TieredStopAtLevel=1 -XX:MetaspaceSize=128m -XX:ReservedCodeCacheSize=240m</terrane.sim.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>terrane</groupId>
      <artifactId>terrane-metasrv</artifactId>
    </dependency>
    <dependency>
      <groupId>terrane</groupId>
      <artifactId>terrane-datanode</artifactId>
    </dependency>
    <dependency>
      <groupId>terrane</groupId>
      <artifactId>terrane-frontend</artifactId>
    </dependency>
    <!-- What log and storage promise, real or not. -->
    <dependency>
      <groupId>terrane</groupId>
      <artifactId>terrane-engine</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${terrane.jvm} ${terrane.sim.jvm} ${terrane.sim.compiler} -Xmx1g -Xmn400m -XX:+UseSerialGC</argLine>
          <!-- Not maven.test.skip, by which bin/verify leaves out only their compilation. -->
          <skip>${terrane.sim.skip}</skip>
          <!-- A simulation has one thread. -->
          <forkCount>2</forkCount>
          <systemPropertyVariables>
            <terrane.seed>${terrane.seed}</terrane.seed>
            <terrane.seeds>${terrane.seeds}</terrane.seeds>
            <terrane.cells.every>${terrane.cells.every}</terrane.cells.every>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>quick</id>
      <properties>
        <terrane.seeds>11</terrane.seeds>
        <terrane.cells.every>13</terrane.cells.every>
      </properties>
    </profile>
    <profile>
      <id>soak</id>
      <activation>
        <property>
          <name>terrane.soak</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <terrane.seeds>2000</terrane.seeds>
        <terrane.cells.every>1</terrane.cells.every>
        <terrane.sim.compiler/>
      </properties>
    </profile>
  </profiles>
</project>
