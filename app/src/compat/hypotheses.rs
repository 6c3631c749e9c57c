//! Released paths of the `hypotheses` module.

pub mod pages {
    pub mod hypotheses {
        pub use crate::features::hypotheses::page::{HypothesesPage, HypothesesPageProps};
    }
}

pub mod panels {
    pub mod hypotheses {
        pub use crate::features::hypotheses::list::{
            Hunches, HunchesProps, Next, NextProps, Rows, RowsProps, hypothesis_page,
            hypothesis_view, next_view, state_view,
        };
    }
    pub mod hypothesis_forms {
        pub use crate::features::hypotheses::forms::{
            CauseForm, CauseFormProps, DemoteForm, DemoteFormProps, ExpectForm, ExpectFormProps,
            LookForm, LookFormProps, NewHypothesis, NewHypothesisProps, ProposeForm,
            ProposeFormProps, RefuterForm, RefuterFormProps, RelateForm, RelateFormProps,
        };
    }
    pub mod matrix {
        pub use crate::features::hypotheses::matrix::{MatrixTable, MatrixTableProps};
    }
    pub mod predictions {
        pub use crate::features::hypotheses::predictions::{
            Expected, ExpectedProps, PredictionList, PredictionListProps, ScoreForm,
            ScoreFormProps, prediction_page, prediction_view, score_words,
        };
    }
}
