//! Released paths of the `findings` module.

pub mod panels {
    pub mod findings {
        pub use crate::features::findings::list::{
            Findings, FindingsProps, evidence_table, finding_view,
        };
    }
    pub mod finding_forms {
        pub use crate::features::findings::forms::{
            AmendForm, AmendFormProps, CompleteForm, CompleteFormProps,
        };
    }
    pub mod finding_line {
        pub use crate::features::findings::quick_form::{
            AnswerLine, AnswerLineProps, FindingLine, FindingLineProps,
        };
    }
    pub mod falls {
        pub use crate::features::findings::retract::{
            AffirmForm, AffirmFormProps, RetractForm, RetractFormProps, beside_view, lost_words,
            marked_view,
        };
    }
    pub mod retractions {
        pub use crate::features::findings::retractions::{RetractionTable, RetractionTableProps};
    }
    pub mod contradictions {
        pub use crate::features::findings::contradictions::{
            ContradictionList, ContradictionListProps, contradiction_page, contradiction_view,
        };
    }
}
