//! Converts between a query, its form fields and its URL parameters.

use evidence::query::connector::{Descriptor, FieldName};
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use ledger::id::QuestionId;
use leptos::prelude::*;
use leptos_router::location::Url;
use service_types::plan::{IN_PIECES, INSTANT};

/// The unparsed fields of the query form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fields {
    /// The key of one of the source's languages, such as `promql`.
    pub language: String,
    pub text: String,
    /// Absolute UTC or relative.
    pub from: String,
    /// Absolute UTC or relative.
    pub to: String,
    /// A duration, `instant`, or empty for automatic.
    pub step: String,
    /// Empty uses the source's default.
    pub index: String,
    /// The date field to filter on. Empty uses the source's default and `-` disables the filter.
    pub time_field: String,
    /// The number of documents to fetch for a query string.
    pub size: String,
}

impl Fields {
    /// The fields that repeat `query` exactly.
    pub fn of(query: &Query) -> Self {
        let spec = &query.ask;
        let field = |name| spec.find_field(name).unwrap_or_default();
        let step = match spec {
            QuerySpec::PromqlRange { step_secs, piece_secs: Some(secs), .. } => {
                format!("{step_secs}{IN_PIECES}{secs}")
            }
            QuerySpec::PromqlRange { step_secs, .. } => step_secs.to_string(),
            QuerySpec::PromqlInstant { .. } => INSTANT.to_owned(),
            _ => String::new(),
        };
        Self {
            language: spec.language_key().to_owned(),
            text: spec.entered_text().into_owned(),
            step,
            index: field(FieldName::Index),
            time_field: field(FieldName::TimeField),
            size: field(FieldName::Size),
            ..Self::of_window(query.window)
        }
    }

    /// Sets only `from` and `to`.
    pub fn of_window(window: Window) -> Self {
        Self {
            from: format_field_time(window.start),
            to: format_field_time(window.end),
            ..Self::default()
        }
    }

    pub(crate) fn from_params(find: impl Fn(&str) -> Option<String>) -> Self {
        let field = |name: &str| find(name).unwrap_or_default();
        Self {
            language: field("language"),
            text: field("text"),
            from: field("from"),
            to: field("to"),
            step: field("step"),
            index: field("index"),
            time_field: field("time_field"),
            size: field("size"),
        }
    }

    /// Replaces a language that the source does not support with its default.
    #[must_use]
    pub(crate) fn for_source(mut self, source: &Descriptor) -> Self {
        if let Some(language) = source.find_language(&self.language).or(source.languages.first()) {
            self.language.clone_from(&language.key);
        }
        self
    }

    /// The query string that opens a stream page with these fields.
    pub(crate) fn to_url(&self, question: Option<QuestionId>) -> String {
        let pairs: Vec<_> = (self.named().into_iter())
            .filter(|(_, value)| !value.is_empty())
            .map(|(name, value)| format!("{name}={}", Url::escape(value)))
            .chain(question.map(|id| format!("q={id}")))
            .collect();
        format!("?{}", pairs.join("&"))
    }

    /// The name and value of each field.
    pub fn named(&self) -> [(&'static str, &str); 8] {
        [
            ("language", &self.language),
            ("text", &self.text),
            ("from", &self.from),
            ("to", &self.to),
            ("step", &self.step),
            ("index", &self.index),
            ("time_field", &self.time_field),
            ("size", &self.size),
        ]
    }
}

/// Formats a time for a form field: `2026-09-10 13:00:00Z`.
pub fn format_field_time(at: Micros) -> String {
    at.rfc3339().replacen('T', " ", 1)
}

/// [`Fields`] being edited.
#[derive(Clone, Copy)]
pub struct Draft {
    pub language: RwSignal<String>,
    pub text: RwSignal<String>,
    pub from: RwSignal<String>,
    pub to: RwSignal<String>,
    pub step: RwSignal<String>,
    pub index: RwSignal<String>,
    pub time_field: RwSignal<String>,
    pub size: RwSignal<String>,
}

impl Draft {
    pub fn new(fields: Fields) -> Self {
        Self {
            language: RwSignal::new(fields.language),
            text: RwSignal::new(fields.text),
            from: RwSignal::new(fields.from),
            to: RwSignal::new(fields.to),
            step: RwSignal::new(fields.step),
            index: RwSignal::new(fields.index),
            time_field: RwSignal::new(fields.time_field),
            size: RwSignal::new(fields.size),
        }
    }

    /// Replaces all fields.
    pub fn put(&self, fields: Fields) {
        self.language.set(fields.language);
        self.text.set(fields.text);
        self.step.set(fields.step);
        self.index.set(fields.index);
        self.time_field.set(fields.time_field);
        self.size.set(fields.size);
        self.put_window(fields.from, fields.to);
    }

    pub fn put_window(&self, from: String, to: String) {
        self.from.set(from);
        self.to.set(to);
    }

    pub fn fields(&self) -> Fields {
        Fields {
            language: self.language.get(),
            text: self.text.get(),
            from: self.from.get(),
            to: self.to.get(),
            step: self.step.get(),
            index: self.index.get(),
            time_field: self.time_field.get(),
            size: self.size.get(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 10 Sep 2026 13:00:00 to 16:00:00 UTC.
    const WINDOW: Window =
        Window { start: Micros(1_789_045_200_000_000), end: Micros(1_789_056_000_000_000) };

    #[test]
    fn fields_repeat_a_query_exactly() {
        let query = Query {
            ask: QuerySpec::PromqlRange { text: "up == 0".into(), step_secs: 60, piece_secs: None },
            window: WINDOW,
        };
        let expected = Fields {
            language: "promql".into(),
            text: "up == 0".into(),
            from: "2026-09-10 13:00:00Z".into(),
            to: "2026-09-10 16:00:00Z".into(),
            step: "60".into(),
            ..Fields::default()
        };
        assert_eq!(Fields::of(&query), expected);
    }

    #[test]
    fn a_query_without_a_time_filter_stays_unfiltered() {
        let spec = QuerySpec::QueryDsl {
            index: "logs-*".into(),
            text: "{}".into(),
            time_field: String::new(),
        };
        assert_eq!(Fields::of(&Query { ask: spec, window: WINDOW }).time_field, "-");
    }

    #[test]
    fn fields_round_trip_through_a_url() {
        let query = Query {
            ask: QuerySpec::QueryString {
                index: "logs-*".into(),
                text: "a AND \"b c\" & d=1%20+".into(),
                time_field: "@timestamp".into(),
                size: 50,
            },
            window: WINDOW,
        };
        let fields = Fields::of(&query);
        let url = fields.to_url(Some(QuestionId(9)));
        let find = |name: &str| crate::ui::query_string::find_param(&url[1..], name);
        assert_eq!((Fields::from_params(find), find("q")), (fields, Some("Q-9".into())));
    }
}
