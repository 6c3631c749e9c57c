//! The fields of structured logs, and their numeric levels.

use super::Roles;
use super::identity::{INSTANCE_NAMES, SERVICE_NAMES, select};
use super::versions::{VERSION_NAMES, normalize};
use std::borrow::Cow;
use std::sync::LazyLock;

/// The usual time fields of an index.
pub const TIME_FIELDS: &[&str] = &["@timestamp", "timestamp"];
/// The commonest fields with the role [`FieldRole::Message`], for when the mapping is not at hand.
pub const MESSAGE_FIELDS: [&str; 7] =
    ["message", "msg", "log", "body.text", "body", "Body", "textPayload"];
/// The field in which ECS keeps a line as it was written.
pub const ORIGINAL_FIELD: &str = "event.original";
/// Fields that describe the log format or its shipper, not the event.
pub(crate) const OMITTED_FIELDS: [&str; 9] =
    ["@version", "v", "ecs", "ecs.version", "agent", "input", "log.offset", "level_value", "@i"];
/// The fields that name a line's pod, host or container, in order of preference.
pub(crate) static ORIGINS: LazyLock<Vec<&str>> =
    LazyLock::new(|| select(INSTANCE_NAMES, |name| name.is_field));
/// The fields that name a line's service, in order of preference.
pub(crate) static SERVICES: LazyLock<Vec<&str>> =
    LazyLock::new(|| select(SERVICE_NAMES, |name| name.is_field));
static POD_FIELDS: LazyLock<Vec<&str>> =
    LazyLock::new(|| select(INSTANCE_NAMES, |name| name.is_field && name.is_pod));
/// [`POD_FIELDS`] in the form that [`normalize`] gives.
static PODS: LazyLock<Vec<String>> =
    LazyLock::new(|| POD_FIELDS.iter().copied().map(normalize).collect());
const TRACE_IDS: [&str; 19] = [
    "trace.id",
    "trace_id",
    "traceId",
    "TraceId",
    "traceID",
    "TraceID",
    "traceid",
    "otelTraceID",
    "@tr",
    "dd.trace_id",
    "http.request.id",
    "request_id",
    "requestId",
    "x_request_id",
    "x-request-id",
    "req.id",
    "req_id",
    "correlation_id",
    "correlationId",
];
/// The names of OpenTelemetry, ECS, Envoy, nginx, Caddy, Traefik, pino and Google Cloud.
const HTTP_METHODS: [&str; 9] = [
    "http.request.method",
    "http.method",
    "http_method",
    "method",
    "request_method",
    "request.method",
    "RequestMethod",
    "req.method",
    "httpRequest.requestMethod",
];
const HTTP_ROUTES: [&str; 15] = [
    "http.route",
    "route",
    "url.path",
    "http.target",
    "path",
    "request_path",
    "RequestPath",
    "uri",
    "request_uri",
    "request.uri",
    "url.original",
    "url",
    "req.url",
    "httpRequest.requestUrl",
    "request",
];
const HTTP_STATUSES: [&str; 10] = [
    "http.response.status_code",
    "http.status_code",
    "http_status",
    "response_code",
    "status_code",
    "statusCode",
    "DownstreamStatus",
    "res.statusCode",
    "httpRequest.status",
    "status",
];
/// Compared by [`is_same_name`].
const STACK_TRACES: [&str; 9] = [
    "error.stack_trace",
    "exception.stacktrace",
    "err.stack",
    "error.stack",
    "stack_trace",
    "stack",
    "exc_info",
    "exception",
    "@x",
];
/// Parts of the name of a duration, most telling first.
const DURATION_NAMES: [&str; 8] = [
    "duration",
    "latency",
    "elapsed",
    "response_time",
    "responsetime",
    "request_time",
    "took",
    "_ms",
];

/// What a field holds. Among fields with the same role, the lowest rank wins.
#[derive(Clone, Copy)]
pub(crate) enum Role {
    Time(u8),
    Level(u8, Scale),
    Message(u8),
    /// An object that may hold the other roles. As a string, `log` is the message.
    Wrapper,
    Batch,
    /// Typical of logs.
    LogField,
    /// Typical of chats.
    Author,
    /// The text of a chat message, annotation or alert, or a list of them.
    ListText,
}

/// The meaning of a numeric level.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Scale {
    /// 10 to 60 in pino and Bunyan, 100 to 600 in Monolog, and syslog's in GELF.
    Library,
    Syslog,
    OpenTelemetry,
}

impl Role {
    /// Added to the rank of a field inside a wrapper.
    pub(crate) const NESTED: u8 = 10;

    /// The role of a dotted name, and the penalty for being inside a wrapper.
    fn of_path(path: &str) -> Option<(Self, u8)> {
        if let Some(role) = Self::of(path) {
            return Some((role, 0));
        }
        Some((Self::of_path(strip_wrapper(path)?)?.0, Self::NESTED))
    }

    /// Ignores case and underscores, so that `severity_text` equals `SeverityText`.
    pub fn of(key: &str) -> Option<Self> {
        let mut buffer = [0_u8; 20];
        let mut length = 0_usize;
        for byte in key.bytes().filter(|byte| *byte != b'_') {
            *buffer.get_mut(length)? = byte.to_ascii_lowercase();
            length += 1;
        }
        Some(match buffer.get(..length)? {
            b"@timestamp" | b"@t" | b"timeunixnano" | b"realtimetimestamp" => Self::Time(0),
            b"timestamp" | b"time" | b"ts" | b"instant" | b"timemillis" => Self::Time(1),
            b"asctime" | b"datetime" | b"eventtime" | b"timeiso8601" | b"t" => Self::Time(2),
            b"date" | b"timelocal" | b"starttime" | b"created" => Self::Time(3),
            b"observedtimeunixnano" | b"observedtimestamp" => Self::Time(4),
            b"level" | b"log.level" | b"@l" | b"@level" | b"levelname" | b"loglevel" | b"lvl"
            | b"severitytext" | b"severity.text" => Self::Level(0, Scale::Library),
            b"severity" | b"errorseverity" => Self::Level(1, Scale::Syslog),
            b"severitynumber" | b"severity.number" => Self::Level(1, Scale::OpenTelemetry),
            _ if key == "PRIORITY" => Self::Level(2, Scale::Syslog),
            // The development encoder of zap, and MongoDB.
            _ if key == "L" || key == "s" => Self::Level(2, Scale::Library),
            b"message" | b"msg" | b"@m" | b"@message" | b"renderedmessage" | b"shortmessage" => {
                Self::Message(0)
            }
            b"@mt" | b"messagetemplate" | b"textpayload" | b"m" => Self::Message(1),
            b"body" | b"event" => Self::Message(2),
            b"log" | b"fields" | b"record" | b"jsonpayload" | b"logprocessed" => Self::Wrapper,
            b"resourcelogs" => Self::Batch,
            b"logger" | b"loggername" | b"caller" | b"stream" | b"host" | b"hostname" | b"pid"
            | b"service" | b"thread" | b"traceid" | b"requestid" | b"@version" | b"ecs"
            | b"ecs.version" | b"kubernetes" | b"resource" => Self::LogField,
            b"user" | b"u" | b"username" | b"author" | b"from" | b"sender" => Self::Author,
            b"text" | b"content" | b"summary" | b"title" | b"description" | b"annotations"
            | b"attachments" | b"blocks" | b"messages" | b"posts" | b"events" | b"items"
            | b"alerts" | b"incidents" | b"value" | b"data" => Self::ListText,
            _ => return None,
        })
    }
}

/// Removes the first part of a dotted name, if that is an object or a text that holds the fields of
/// the program.
fn strip_wrapper(path: &str) -> Option<&str> {
    // Bounds the recursion of the callers.
    const MAX_PATH_BYTES: usize = 100;
    // Names are so short that a plain loop finds the dot before `split_once` has set up its search.
    let dot = path.bytes().position(|byte| byte == b'.')?;
    let first = path.get(..dot).filter(|_| path.len() <= MAX_PATH_BYTES)?;
    let rest = path.get(dot + 1..)?;
    let is_opentelemetry = matches!(first, "resource" | "attributes" | "Resource" | "Attributes")
        || matches!(first, "body" | "Body" | "text" | "structured");
    let is_shipper = matches!(first, "log" | "log_processed" | "message" | "msg" | "json")
        || matches!(first, "fields" | "record" | "jsonPayload" | "textPayload");
    (is_opentelemetry || is_shipper).then_some(rest)
}

/// Data Prepper writes `@` for each dot in the name of an attribute. A leading `@` is part of a name.
fn restore_dots(name: &str) -> Cow<'_, str> {
    if name.bytes().position(|byte| byte == b'@').is_some_and(|first| first > 0) {
        Cow::Owned(name.replace('@', "."))
    } else {
        Cow::Borrowed(name)
    }
}

/// Ignores case and separators, so that `StackTrace` equals `stack_trace`. A leading separator counts,
/// since `@version` and `_version` belong to Logstash and Elasticsearch.
fn is_same_name(known: &str, name: &str) -> bool {
    fn list_letters(name: &str) -> impl Iterator<Item = u8> {
        // Names often share their start, such as `kubernetes.`, so they are compared from the end.
        let letters = name.bytes().rev().filter(|byte| !matches!(byte, b'.' | b'_'));
        letters.map(|byte| byte.to_ascii_lowercase())
    }
    !name.starts_with(['.', '_']) && list_letters(known).eq(list_letters(name))
}

/// What a field of a flattened record is used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldRole {
    Level,
    Message,
    Service,
    /// The pod, host or container.
    Origin,
    /// A trace or request ID.
    TraceId,
    StackTrace,
    /// The message of an error that is attached to the record, as pino and Bunyan write it.
    ErrorMessage,
    Pod,
    Version,
    /// The caller checks that the value is a number.
    Duration,
    HttpMethod,
    /// The route, the path or the whole request line.
    HttpRoute,
    HttpStatus,
}

impl FieldRole {
    /// `None` unless the dotted name is usual for this role. Among several, the lowest rank wins.
    pub fn rank(self, field: &str) -> Option<usize> {
        // Each field of each entry is ranked for several roles, and most names have one part.
        let needs_inner = !matches!(self, Self::Level | Self::Message | Self::Duration);
        let dotted = if needs_inner && field.bytes().any(|byte| matches!(byte, b'.' | b'@')) {
            restore_dots(std::iter::successors(Some(field), |path| strip_wrapper(path)).last()?)
        } else {
            Cow::Borrowed(field)
        };
        let inner = dotted.as_ref();
        let find = |names: &[&str]| names.iter().position(|name| *name == inner);
        match self {
            Self::Service => find(&SERVICES),
            // Other names must match exactly, because `Host` is usually a header of a request.
            Self::Origin => find(&ORIGINS).or_else(|| {
                let pod = POD_FIELDS.iter().find(|name| is_same_name(name, inner))?;
                ORIGINS.iter().position(|name| name == pod)
            }),
            Self::TraceId => find(&TRACE_IDS),
            Self::StackTrace => STACK_TRACES.iter().position(|name| is_same_name(name, inner)),
            Self::ErrorMessage => find(&["err.message"]),
            Self::HttpMethod => find(&HTTP_METHODS),
            Self::HttpRoute => find(&HTTP_ROUTES),
            Self::HttpStatus => find(&HTTP_STATUSES),
            Self::Pod => {
                let name = normalize(inner);
                PODS.iter().position(|pod| is_same_name(pod, &name))
            }
            Self::Version => {
                let name = normalize(inner);
                VERSION_NAMES.iter().position(|version| is_same_name(version, &name))
            }
            Self::Duration => {
                let lower = field.to_ascii_lowercase();
                DURATION_NAMES.iter().position(|part| lower.contains(part))
            }
            Self::Message if matches!(field, "log" | "body.text") => Some(3),
            Self::Level | Self::Message => match (self, Role::of_path(field)?) {
                (Self::Level, (Role::Level(rank, _), penalty))
                | (Self::Message, (Role::Message(rank), penalty)) => Some((rank + penalty).into()),
                _ => None,
            },
        }
    }

    /// The role and rank of a key in a line whose pattern is wanted. Unlike [`rank`](Self::rank), it
    /// takes a key at any depth, and only in these spellings.
    #[inline]
    pub fn of_pattern_key(key: &str) -> Option<(Self, usize)> {
        Some(match key {
            "message" | "msg" | "Message" | "MESSAGE" | "@m" | "@mt" | "@message" => {
                (Self::Message, 0)
            }
            "short_message" | "textPayload" | "log" | "body" | "Body" | "event" | "M" => {
                (Self::Message, 1)
            }
            "level" | "log.level" | "lvl" | "severity" | "levelname" | "loglevel" | "LogLevel"
            | "Level" | "severityText" | "SeverityText" | "@l" | "@level" | "L" => (Self::Level, 0),
            _ if Self::StackTrace.rank(key).is_some() => (Self::StackTrace, 0),
            _ => (Self::Service, SERVICES.iter().position(|name| *name == key)?),
        })
    }
}

impl Roles {
    /// The field that the configuration names for a role.
    pub fn get(&self, role: FieldRole) -> Option<&str> {
        match role {
            FieldRole::Level => self.level.as_deref(),
            FieldRole::Message => self.message.as_deref(),
            FieldRole::Service => self.service.as_deref(),
            FieldRole::Origin | FieldRole::Pod => self.pod.as_deref(),
            FieldRole::TraceId => self.trace_id.as_deref(),
            FieldRole::Version => self.version.as_deref(),
            FieldRole::Duration => self.duration.as_deref(),
            _ => None,
        }
    }

    /// Like [`FieldRole::rank`], with the configured field first, also inside a wrapper.
    pub fn rank(&self, role: FieldRole, field: &str) -> Option<usize> {
        let inner =
            self.message.as_deref().and_then(|it| field.strip_prefix(it)?.strip_prefix('.'));
        let inner = inner.unwrap_or(field);
        let is_configured =
            |name: &str| name == field || name == strip_wrapper(inner).unwrap_or(inner);
        if self.get(role).is_some_and(is_configured) {
            Some(0)
        } else {
            Some(role.rank(inner)? + 1)
        }
    }

    /// The name and value of the best field for a role that has a value.
    pub fn find<'a>(
        &self,
        role: FieldRole,
        fields: &'a [(String, String)],
    ) -> Option<(&'a str, &'a str)> {
        let set = fields.iter().filter(|(_, value)| !matches!(value.as_str(), "" | "null"));
        let ranked = set.filter_map(|(name, value)| Some((self.rank(role, name)?, name, value)));
        let (_, name, value) = ranked.min_by_key(|(rank, ..)| *rank)?;
        Some((name.as_str(), value.as_str()))
    }

    /// The numeric field that is most likely to hold a duration.
    pub fn pick_duration<'a>(&self, fields: impl Iterator<Item = &'a str>) -> Option<&'a str> {
        let rank = |name: &'a str| Some((self.rank(FieldRole::Duration, name)?, name.len(), name));
        fields.filter_map(rank).min().map(|(_, _, name)| name)
    }
}

/// What one of OpenTelemetry's level fields holds for a line without a level.
pub fn find_unset_level(field: &str) -> Option<&'static str> {
    let inner = std::iter::successors(Some(field), |path| strip_wrapper(path)).last()?;
    if is_same_name("severity_number", inner) {
        Some("0")
    } else if is_same_name("severity_text", inner) {
        Some("")
    } else {
        None
    }
}

/// The name of a numeric level in a field with a dotted name, which is empty for OpenTelemetry's 0.
/// Any other level is unchanged.
pub fn name_level<'a>(field: &str, level: &'a str) -> &'a str {
    match Role::of_path(field) {
        Some((Role::Level(_, Scale::OpenTelemetry), _)) if level == "0" => "",
        Some((Role::Level(_, scale), _)) => scale.name(level).unwrap_or(level),
        _ => level,
    }
}

impl Scale {
    /// `None` unless the level is a number on this scale.
    pub fn name(self, level: &str) -> Option<&'static str> {
        Some(match (self, level.parse::<u32>()) {
            (Scale::Library, Ok(10..=19)) | (Scale::OpenTelemetry, Ok(1..=4)) => "TRACE",
            (Scale::Library, Ok(20..=29 | 100))
            | (Scale::OpenTelemetry, Ok(5..=8))
            | (Scale::Syslog, Ok(7)) => "DEBUG",
            (Scale::Library, Ok(30..=39 | 200 | 250))
            | (Scale::OpenTelemetry, Ok(9..=12))
            | (Scale::Syslog, Ok(5 | 6)) => "INFO",
            (Scale::Library, Ok(40..=49 | 300))
            | (Scale::OpenTelemetry, Ok(13..=16))
            | (Scale::Syslog, Ok(4)) => "WARN",
            (Scale::Library, Ok(50..=59 | 400))
            | (Scale::OpenTelemetry, Ok(17..=20))
            | (Scale::Syslog, Ok(3)) => "ERROR",
            (Scale::Library, Ok(60 | 500 | 550 | 600))
            | (Scale::OpenTelemetry, Ok(21..=24))
            | (Scale::Syslog, Ok(0..=2)) => "FATAL",
            _ => return None,
        })
    }
}

/// Whether the field describes how a log was collected, not what happened.
pub fn is_shipper_metadata(field: &str) -> bool {
    let groups = ["agent.", "elastic_agent.", "ecs.", "input.", "log.file.", "@metadata."];
    groups.iter().any(|group| field.starts_with(group))
        || matches!(field, "@version" | "_id" | "_index" | "_score" | "log.offset" | "log.flags")
        || matches!(field, "event.original" | "event.ingested" | "event.created")
        // Logback's number for the level, which it also names.
        || field == "level_value"
}

/// Whether Kubernetes, the container runtime or a tracer added the field to the program's own.
pub fn is_runtime_metadata(field: &str) -> bool {
    field.starts_with("kubernetes.") || matches!(field, "stream" | "_p" | "logtag" | "trace_flags")
}

/// Whether the field holds the message or the time, which other views cover.
pub fn is_message_or_time(field: &str) -> bool {
    matches!(field, "message" | "msg" | "log" | "body" | "body.text")
        || matches!(
            strip_wrapper(field).unwrap_or(field),
            "message" | "msg" | "time" | "ts" | "date"
        )
        || field.to_ascii_lowercase().ends_with("timestamp")
}

/// Whether a number in the field names something, so that a range of them means nothing.
pub fn is_identifier(field: &str) -> bool {
    let last = field.rsplit(['.', '_', '-']).next().unwrap_or(field);
    matches!(last, "id" | "ID" | "port" | "offset" | "seq" | "sequence" | "code" | "status")
        || last.ends_with("Id")
}

/// Whether the field changes with every restart, and otherwise repeats the host.
pub fn is_process_id(field: &str) -> bool {
    field == "pid" || field.ends_with(".pid")
}

/// Whether the field holds the ID of one trace, span, pod, container or process.
pub fn is_instance_id(field: &str) -> bool {
    const OWNERS: [&str; 9] = [
        "trace",
        "span",
        "parent",
        "transaction",
        "pod",
        "container",
        "docker",
        "process",
        "instance",
    ];
    let name: String =
        field.to_ascii_lowercase().chars().filter(char::is_ascii_alphanumeric).collect();
    let mut owners =
        ["id", "uid", "hash", "templatehash"].into_iter().filter_map(|end| name.strip_suffix(end));
    FieldRole::TraceId.rank(field).is_some()
        || owners.any(|owner| OWNERS.iter().any(|known| owner.ends_with(known)))
}
