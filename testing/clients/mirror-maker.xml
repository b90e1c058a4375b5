<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of MirrorMaker 2, for .ci/stages/importing. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.meridian</groupId>
  <artifactId>mirror-maker</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-mirror</artifactId>
      <version>3.9.1</version>
    </dependency>
  </dependencies>
</project>
