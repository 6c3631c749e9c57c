//! Says that a form's query is running, or why it was not sent.

use crate::ui::form::FormResponse;
use crate::ui::submission::Submission;
use evidence::reading::Reason;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use serde::Deserialize;
use server_fn::ServerFn;
use service_types::error::ApiError;
use service_types::records::RunStarted;

/// A [`RunStarted`] without its queries. The code that decodes a query is too large to be part of
/// the overview's download.
#[derive(Clone, Deserialize)]
pub(crate) struct RunStatus {
    /// The result to come, if the query was queued.
    pub(crate) evidence: Option<EvidenceId>,
    /// Why the query was not sent.
    reason: Option<Reason>,
}

impl FormResponse for RunStatus {}

impl RunStatus {
    fn describe(self) -> Option<String> {
        match self.reason {
            Some(reason) => Some(format!("Not sent: {}. {}", reason.what, reason.todo)),
            None => Some(format!("Running {}…", self.evidence?)),
        }
    }
}

/// Like [`Submission::to`], for a form that needs only the status of its query.
pub(crate) fn prepare_run<F>() -> Submission<RunStatus>
where
    F: ServerFn<Output = RunStarted, Error = ApiError>,
{
    Submission::at(F::url(), F::PATH)
}

pub(crate) fn run_status(action: Submission<RunStatus>) -> AnyView {
    let text = move || action.value.get()?.ok()?.describe();
    view! { <p class="meta" role="status">{text}</p> }.into_any()
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::{Query, QuerySpec};
    use evidence::time::{Micros, Window};

    fn describe_response(response: &RunStarted) -> String {
        let json = serde_json::to_string(response).unwrap();
        serde_json::from_str::<RunStatus>(&json).unwrap().describe().unwrap()
    }

    #[test]
    fn a_queued_query_names_its_result() {
        let query = Query {
            ask: QuerySpec::PromqlInstant { text: "up".into() },
            window: Window { start: Micros(0), end: Micros(0) },
        };
        let response = RunStarted::InLine { evidence: "E-7".parse().unwrap(), query };
        assert_eq!(describe_response(&response), "Running E-7…");
    }

    #[test]
    fn a_refused_query_gives_the_reason() {
        let reason = Reason {
            code: "too_long".into(),
            what: "the window is too long".into(),
            detail: String::new(),
            todo: "Shorten it.".into(),
        };
        let response = RunStarted::NotSent { reason, offers: Vec::new() };
        assert_eq!(describe_response(&response), "Not sent: the window is too long. Shorten it.");
    }
}
