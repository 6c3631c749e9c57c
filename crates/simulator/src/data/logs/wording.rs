//! The kinds of line that both scenes have.

use crate::data::cluster::{Broker, HOT_TOPIC};
use crate::data::noise::noise;
use crate::store::{Document, Scalar, TIME_FIELD};

fn build_line(at_ms: i64, fields: impl IntoIterator<Item = (&'static str, Scalar)>) -> Document {
    let fields = fields.into_iter().chain([(TIME_FIELD, Scalar::Time(at_ms))]);
    Document { at_ms, fields: fields.collect() }
}

/// A broker's line, before it has a time.
pub struct BrokerEvent {
    broker: &'static Broker,
    level: &'static str,
    logger: &'static str,
    message: String,
    /// How many events the line stands for.
    count: i64,
}

impl BrokerEvent {
    pub fn info(broker: &'static Broker, logger: &'static str, message: String) -> Self {
        Self { broker, level: "INFO", logger, message, count: 1 }
    }

    pub fn controller(broker: &'static Broker, text: &str) -> Self {
        let message = format!("[QuorumController id={}] {text}", broker.id);
        Self::info(broker, "org.apache.kafka.controller", message)
    }

    pub fn coordinator(broker: &'static Broker, text: &str) -> Self {
        let message = format!("[GroupCoordinator {}]: {text}", broker.id);
        Self::info(broker, "kafka.coordinator.group.GroupCoordinator", message)
    }

    /// `role` is `leaders` or `followers`.
    pub(crate) fn changed_role(broker: &'static Broker, partitions: u32, role: &str) -> Self {
        let id = broker.id;
        let message =
            format!("[Broker id={id}] Transitioning {partitions} partition(s) to local {role}.");
        Self::info(broker, "state.change.logger", message)
    }

    pub(crate) fn rolled_segment(
        broker: &'static Broker,
        partition: &str,
        offset: i64,
        took_ms: i64,
    ) -> Self {
        let message = format!(
            "[LocalLog partition={partition}, dir=/var/lib/kafka/data] \
             Rolled new log segment at offset {offset} in {took_ms} ms."
        );
        Self::info(broker, "kafka.log.LocalLog", message)
    }

    pub fn with_level(self, level: &'static str) -> Self {
        Self { level, ..self }
    }

    pub(crate) fn with_count(self, count: i64) -> Self {
        Self { count, ..self }
    }

    pub fn log(self, at_ms: i64) -> Document {
        build_line(
            at_ms,
            [
                ("level", self.level.into()),
                ("logger", self.logger.into()),
                ("broker", self.broker.pod.into()),
                ("host.name", self.broker.node.into()),
                ("message", self.message.into()),
                ("count", self.count.into()),
            ],
        )
    }
}

/// A produce request to a blocked broker.
pub struct SlowRequest {
    pub broker: &'static Broker,
    /// It counts the logged requests, and varies their IDs, sizes and ports.
    pub number: i64,
    /// A partition of the publisher's topic.
    pub partition: i64,
    pub offset: i64,
    pub log_start_offset: i64,
    /// The number of the instance that sent it.
    pub publisher: i64,
}

impl SlowRequest {
    /// The request log of Kafka 3.7 has JSON after `Completed request:`.
    pub fn log(&self, at: i64) -> Document {
        let Self { broker, number, partition, offset, log_start_offset, publisher } = *self;
        let round = |value: f64| (value * 1_000.0).round() / 1_000.0;
        let vary = |least: f64, range: f64, key| round(least + range * noise(broker.key(key), at));
        let queue_ms = vary(2_500.0, 1_700.0, 310);
        let local_ms = vary(180.0, 600.0, 311);
        let remote_ms = vary(900.0, 1_400.0, 312);
        let total_ms = round(queue_ms + local_ms + remote_ms + 0.21);
        let (correlation, bytes) = (90_211 + number, 1_180 + number % 90);
        let (server, client, port) = (10 + broker.id, 40 + publisher, 40_000 + number % 20_000);
        let message = format!(
            "Completed request:{{\"isForwarded\":false,\"requestHeader\":{{\"requestApiKey\":0,\
             \"requestApiVersion\":9,\"correlationId\":{correlation},\"clientId\":\"publisher-{publisher}\",\
             \"requestApiKeyName\":\"PRODUCE\"}},\"request\":{{\"transactionalId\":null,\"acks\":-1,\
             \"timeoutMs\":30000,\"topicData\":[{{\"name\":\"{HOT_TOPIC}\",\"partitionData\":\
             [{{\"index\":{partition},\"recordsSizeInBytes\":{bytes}}}]}}]}},\"response\":{{\"responses\":\
             [{{\"name\":\"{HOT_TOPIC}\",\"partitionResponses\":[{{\"index\":{partition},\"errorCode\":0,\
             \"baseOffset\":{offset},\"logAppendTimeMs\":-1,\"logStartOffset\":{log_start_offset},\
             \"recordErrors\":[],\"errorMessage\":null}}]}}],\"throttleTimeMs\":0}},\
             \"connection\":\"198.51.100.{server}:9094-198.51.100.{client}:{port}-{number}\",\
             \"totalTimeMs\":{total_ms:?},\"requestQueueTimeMs\":{queue_ms:?},\"localTimeMs\":{local_ms:?},\
             \"remoteTimeMs\":{remote_ms:?},\"throttleTimeMs\":0,\"responseQueueTimeMs\":0.13,\
             \"sendTimeMs\":0.08,\"securityProtocol\":\"SASL_SSL\",\"principal\":\"User:publisher\",\
             \"listener\":\"CLIENT\",\"clientInformation\":{{\"softwareName\":\"librdkafka\",\
             \"softwareVersion\":\"2.3.0\"}}}}"
        );
        let event = BrokerEvent::info(broker, "kafka.request.logger", message).with_level("DEBUG");
        let mut line = event.log(at * 1_000 + 219);
        line.fields.extend([
            ("request.api", "PRODUCE".into()),
            ("request.client_id", format!("publisher-{publisher}").into()),
            ("request.total_ms", total_ms.into()),
            ("request.queue_ms", queue_ms.into()),
            ("request.local_ms", local_ms.into()),
            ("request.remote_ms", remote_ms.into()),
        ]);
        line
    }
}

/// Batches of the publisher that ended alike.
pub struct Batches {
    /// The number of the instance.
    pub publisher: i64,
    /// The messages in each.
    pub size: i64,
    pub budget_ms: i64,
    pub count: i64,
}

impl Batches {
    pub(crate) fn log_timeout(&self, at_ms: i64) -> Document {
        let Self { size, budget_ms, .. } = *self;
        let message = format!(
            "batch of {size} messages failed after {budget_ms} ms: the operation was canceled"
        );
        self.log(at_ms, "ERROR", "batch_failed", message, budget_ms)
    }

    pub(crate) fn log_success(&self, at_ms: i64, duration_ms: i64) -> Document {
        let message =
            format!("published batches of {} messages, typically in {duration_ms} ms", self.size);
        self.log(at_ms, "INFO", "batch_published", message, duration_ms)
    }

    fn log(
        &self,
        at_ms: i64,
        level: &'static str,
        event: &'static str,
        message: String,
        duration_ms: i64,
    ) -> Document {
        build_line(
            at_ms,
            [
                ("level", level.into()),
                ("service", "publisher".into()),
                ("event", event.into()),
                ("pod", format!("publisher-{}", self.publisher).into()),
                ("datacenter", "dc-1".into()),
                ("message", message.into()),
                ("duration_ms", duration_ms.into()),
                ("budget_ms", self.budget_ms.into()),
                ("batch_size", self.size.into()),
                ("count", self.count.into()),
            ],
        )
    }
}

/// Something that happens to the publisher as a whole.
pub(crate) fn log_publisher_event(
    at_ms: i64,
    level: &'static str,
    event: &'static str,
    message: Scalar,
) -> Document {
    build_line(
        at_ms,
        [
            ("level", level.into()),
            ("service", "publisher".into()),
            ("event", event.into()),
            ("datacenter", "dc-1".into()),
            ("message", message),
        ],
    )
}

/// The day's count of delivered and unique messages. Resent batches cause duplicates.
pub(crate) fn log_reconciliation(at_ms: i64, unique: i64, delivered: i64) -> Document {
    build_line(
        at_ms,
        [
            ("level", "INFO".into()),
            ("service", "reconciler".into()),
            ("event", "reconciliation".into()),
            ("datacenter", "dc-1".into()),
            ("message", format!("delivered {delivered} messages, {unique} of them unique").into()),
            ("unique", unique.into()),
            ("delivered", delivered.into()),
        ],
    )
}
