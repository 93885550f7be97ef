package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.stream.Stream;

class DuplicateFieldsTest {
    static Stream<Message> withAMessageField() {
        return FrameTest.oneOfEachType().stream()
                .filter(message -> singularMessageFields(message).findAny().isPresent());
    }

    private static Stream<FieldDescriptor> singularMessageFields(Message message) {
        return message.getDescriptorForType().getFields().stream()
                .filter(DuplicateFields::isSingularMessage);
    }

    @ParameterizedTest
    @MethodSource("withAMessageField")
    void aMessageFieldThatOccursTwiceIsRefused(Message message) {
        FieldDescriptor field = singularMessageFields(message).findFirst().orElseThrow();
        Message value =
                message.hasField(field)
                        ? (Message) message.getField(field)
                        : FrameTest.oneOfEachType().stream()
                                .filter(m -> m.getDescriptorForType() == field.getMessageType())
                                .findFirst()
                                .orElseThrow();
        ByteString once = message.toBuilder().setField(field, value).build().toByteString();
        ByteString again =
                UnknownFieldSet.newBuilder()
                        .addField(
                                field.getNumber(),
                                UnknownFieldSet.Field.newBuilder()
                                        .addLengthDelimited(value.toByteString())
                                        .build())
                        .build()
                        .toByteString();
        RaftMessage type = RaftMessage.of(message);

        assertThatThrownBy(() -> type.parse(once.concat(again).asReadOnlyByteBuffer()))
                .hasMessage(field.getName() + " occurs twice");
    }

    /** After an upgrade of JRaft, the check might have to descend into nested messages. */
    @Test
    void nestedMessagesContainNoFurtherOnes() {
        List<FieldDescriptor> nestedFields =
                Stream.of(RaftMessage.values())
                        .flatMap(type -> type.descriptor().getFields().stream())
                        .filter(DuplicateFieldsTest::isMessage)
                        .flatMap(field -> field.getMessageType().getFields().stream())
                        .toList();

        assertThat(nestedFields).isNotEmpty().noneMatch(DuplicateFieldsTest::isMessage);
    }

    private static boolean isMessage(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }
}
