//! Released paths of the `kafka` module.

pub mod pages {
    pub mod leadership {
        pub use crate::features::kafka::leadership::{LeadershipPageView, LeadershipPageViewProps};
    }
    pub mod queue_map {
        pub use crate::features::kafka::request_path::{QueueMapPageView, QueueMapPageViewProps};
    }
}

pub mod panels {
    pub mod queue_map {
        pub use crate::features::kafka::stages::map_view;
    }
    pub mod readings {
        pub use crate::features::kafka::snapshots::{
            AskStream, AskStreamProps, TakeReading, TakeReadingProps, choice_field,
            follow_evidence, options_of, part, select_field, text_field,
        };
    }
}
