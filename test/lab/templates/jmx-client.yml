includeObjectNames:
  - kafka.consumer:type=consumer-metrics,*
  - kafka.consumer:type=consumer-coordinator-metrics,*
  - kafka.consumer:type=consumer-fetch-manager-metrics,*
  - kafka.consumer:type=app-info,*
  - java.lang:type=Runtime
  - java.lang:type=GarbageCollector,*
