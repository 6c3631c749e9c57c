//! Released paths of the `evidence` module.

pub mod panels {
    pub mod evidence {
        pub use crate::features::evidence::page::{EvidenceRecord, EvidenceRecordProps};
    }
    pub mod cell {
        pub use crate::features::evidence::card::{
            Cell, CellProps, RunAgain, RunAgainProps, result_view,
        };
    }
    pub mod result {
        pub use crate::features::evidence::result::{
            Answer, AnswerMap, AnswerProps, Answers, Chart, ChartProps, chart_address,
            drawing_file, note_form, read_answers, value_table, values_file,
        };
    }
    pub mod record {
        pub use crate::features::evidence::details::record_view;
    }
    pub mod lines {
        pub use crate::features::evidence::lines::{LinesView, LinesViewProps};
    }
    pub mod absence {
        pub use crate::features::evidence::absence::{
            ControlForm, ControlFormProps, absence_mark, absence_view,
        };
    }
    pub mod material {
        pub use crate::features::evidence::material::{MaterialForms, MaterialFormsProps};
    }
    pub mod redaction {
        pub use crate::features::evidence::redaction::{RedactionForm, RedactionFormProps};
    }
}
