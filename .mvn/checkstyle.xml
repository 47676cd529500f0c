<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "checkstyle_1_3.dtd">
<!-- Three rules, for parameters, sleeps and Javadoc. The formatter checks layout, and the compiler checks the rest. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="RegexpSingleline">
    <!-- A test waits for a message or a condition, or moves the clock. A drill runs in real time and may sleep. -->
    <property name="id" value="NoSleep"/>
    <property name="format" value="Thread\.sleep\(|TimeUnit\.\w+\.sleep\("/>
    <property name="message" value="expected a wait for an event, got: a sleep"/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="NoSleep"/>
    <property name="files" value="[\\/]src[\\/]main[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <!-- A parameterized test has one parameter per column. -->
    <property name="checks" value="ParameterNumber"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <module name="TreeWalker">
    <module name="ParameterNumber">
      <property name="max" value="5"/>
      <property name="tokens" value="METHOD_DEF"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <!-- The variants of a sealed type often need no more than their names. -->
    <module name="SuppressionXpathSingleFilter">
      <property name="checks" value="MissingJavadocType"/>
      <property name="query" value="//OBJBLOCK/*"/>
    </module>
    <module name="SuppressWarningsHolder"/>
  </module>
  <module name="SuppressWarningsFilter"/>
</module>
