This archive contains the libraries below, unmodified. The files of ECharts include
tslib 2.3.0 (0BSD) and ZRender 5.5.0 (BSD-3-Clause).

commands.aot.jar is a modified copy of picocli: its classes have a newer class file format.

licenses/NAME has the licence and notice files of the library NAME, including those of
code that it bundles. The other files in licenses are the texts of licences that some jars only name.
If a library offers the Apache License 2.0 or the Eclipse Public License 2.0 among several licences,
it is distributed under that one. The source code of each library is available from its project,
and from Maven Central under the coordinates below.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
  name: ${library.name!library.artifactId}
<#if library.url??>
  project: ${library.url}
</#if>
<#list entry.getValue() as license>
  license: ${license}
</#list>
</#list>
