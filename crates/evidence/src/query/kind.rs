//! A borrowed view of a query, for the callers that do not match on [`QuerySpec`] yet.

use super::QuerySpec;

#[derive(Clone, Copy, Debug)]
pub enum QueryKind<'a> {
    PromqlRange { text: &'a str, step_secs: u32 },
    PromqlInstant { text: &'a str },
    Dsl(DslQuery<'a>),
    Esql { time_field: &'a str },
    Other,
}

#[derive(Clone, Copy, Debug)]
pub struct DslQuery<'a> {
    pub time_field: &'a str,
}

impl QuerySpec {
    pub fn kind(&self) -> QueryKind<'_> {
        match self {
            Self::PromqlRange { text, step_secs, .. } => {
                QueryKind::PromqlRange { text, step_secs: *step_secs }
            }
            Self::PromqlInstant { text } => QueryKind::PromqlInstant { text },
            Self::QueryDsl { time_field, .. } => QueryKind::Dsl(DslQuery { time_field }),
            Self::Esql { time_field, .. } => QueryKind::Esql { time_field },
            Self::QueryString { .. } | Self::Statement(_) => QueryKind::Other,
        }
    }
}
